package io.trireme.deploy;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.util.Map.entry;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The dependencies within and between the six modules from server-config to deploy. */
@AnalyzeClasses(
        packages = {
            "io.trireme.config",
            "io.trireme.protection",
            "io.trireme.operations",
            "io.trireme.server",
            "io.trireme.machine",
            "io.trireme.deploy"
        },
        importOptions = ArchitectureTest.MainCode.class)
final class ArchitectureTest {
    private static final String MODULES =
            "io.trireme.(config|protection|operations|server|machine|deploy)..";

    /** The packages that each module may have, with their subpackages. */
    private static final Map<String, String> PACKAGES =
            Map.ofEntries(
                    entry("raft-store", "store"),
                    entry("api-machinery", "api"),
                    // The types in the signatures of ApiServer are released Java API.
                    entry("serving", "serving|apiserver"),
                    entry("apiserver", "apiserver"),
                    entry("client", "client"),
                    entry("leader-election", "election"),
                    entry("control-loops", "controllers|scheduler"),
                    entry("node", "node"),
                    entry("metrics-server", "metrics"),
                    entry("chaos", "chaos"),
                    entry("server-config", "config"),
                    entry("data-protection", "protection"),
                    entry("operations", "operations"),
                    entry("server", "server"),
                    entry("machine", "machine"),
                    entry("deploy", "deploy"),
                    entry("chaos-tests", "chaostests"),
                    entry("benchmarks", "benchmarks"));

    /** Leaves out tests, including the fixtures that other modules supply as jars. */
    static final class MainCode implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/test-classes/") && !location.contains("-tests.jar");
        }
    }

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.trireme.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule modulesUseOnlyEarlierOnes =
            layeredArchitecture()
                    .consideringOnlyDependenciesInLayers()
                    .layer("server-config")
                    .definedBy("io.trireme.config..")
                    .layer("data-protection")
                    .definedBy("io.trireme.protection..")
                    .layer("operations")
                    .definedBy("io.trireme.operations..")
                    .layer("server")
                    .definedBy("io.trireme.server..")
                    .layer("machine")
                    .definedBy("io.trireme.machine..")
                    .layer("deploy")
                    .definedBy("io.trireme.deploy..")
                    .whereLayer("server-config")
                    .mayNotAccessAnyLayer()
                    .whereLayer("data-protection")
                    .mayOnlyAccessLayers("server-config")
                    .whereLayer("server")
                    .mayOnlyBeAccessedByLayers("deploy")
                    .whereLayer("machine")
                    .mayOnlyBeAccessedByLayers("deploy")
                    .whereLayer("deploy")
                    .mayNotBeAccessedByAnyLayer();

    @Test
    void everyPackageNamesItsModule() throws IOException {
        for (var module : PACKAGES.entrySet()) {
            for (String name : packagesOf(module.getKey())) {
                assertTrue(
                        name.matches("io\\.trireme\\.(" + module.getValue() + ")(\\..*)?"),
                        name + " is in " + module.getKey());
            }
        }
    }

    @ArchTest
    static final ArchRule entryPointsAreOnTop =
            noUse(
                    "io.trireme.deploy.(command|manual|training|balancer|logging|memory)..",
                    "io.trireme.deploy",
                    "io.trireme.deploy.embedded");

    @ArchTest
    static final ArchRule localClustersNeedNoInstaller =
            noUse(
                    "io.trireme.machine.(cluster|localnodes|support)..",
                    "io.trireme.machine.(install|host)..");

    @ArchTest
    static final ArchRule configurationAndPkiAreAtTheBottom =
            useOnly(
                    List.of("io.trireme.config", "io.trireme.config.(pki|report)"),
                    "io.trireme.config.wait");

    /** Features supply their state and their problems through {@code report}. */
    @ArchTest
    static final ArchRule statusImportsNoFeature =
            useOnly(
                    List.of("io.trireme.operations.status"),
                    "io.trireme.config",
                    "io.trireme.config.(admin|report|wait)");

    @ArchTest
    static final ArchRule bouncyCastleStaysInPki =
            noClasses()
                    .that()
                    .resideOutsideOfPackage("io.trireme.config.pki..")
                    .and()
                    .doNotHaveSimpleName("Secretbox")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("org.bouncycastle..");

    @ArchTest
    static final ArchRule configurationKnowsNobody =
            noClasses()
                    .that()
                    .resideInAPackage("io.trireme.config")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "io.trireme.store..", "io.trireme.apiserver..", "io.trireme.client..");

    /** Others would let a backup's keys and settings travel apart from its data. */
    @ArchTest
    static final ArchRule onlyRestorePointsOpenABackupsKeys =
            noClasses()
                    .that()
                    .resideOutsideOfPackage("io.trireme.protection.backup..")
                    .should()
                    .dependOnClassesThat()
                    .haveNameMatching(".*\\.(SealedSecrets|KeyringInBackup|SettingsInBackup)");

    private static ArchRule noUse(String users, String... forbidden) {
        return noClasses()
                .that()
                .resideInAPackage(users)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(forbidden);
    }

    /** Of the six modules' packages, the users may use only each other and the allowed ones. */
    private static ArchRule useOnly(List<String> users, String... allowed) {
        var own = resideInAnyPackage(users.toArray(String[]::new));
        return noClasses()
                .that(own)
                .should()
                .dependOnClassesThat(
                        resideInAPackage(MODULES).and(not(own.or(resideInAnyPackage(allowed)))));
    }

    private static Set<String> packagesOf(String module) throws IOException {
        Path sources = Path.of("..", module, "src/main/java");
        try (var files = Files.walk(sources)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> sources.relativize(file.getParent()).toString().replace('/', '.'))
                    .collect(Collectors.toSet());
        }
    }
}
