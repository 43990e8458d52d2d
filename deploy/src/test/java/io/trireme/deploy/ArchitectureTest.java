package io.trireme.deploy;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import static org.junit.jupiter.api.Assertions.assertNull;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The dependencies within and between the six modules that share {@code io.trireme.deploy}. */
@AnalyzeClasses(packages = "io.trireme.deploy", importOptions = ArchitectureTest.MainCode.class)
final class ArchitectureTest {
    private static final List<String> MODULES =
            List.of(
                    "server-config",
                    "data-protection",
                    "operations",
                    "server",
                    "machine",
                    "deploy");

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
    static void modulesUseOnlyEarlierOnes(JavaClasses classes) throws IOException {
        var modules =
                layeredArchitecture()
                        .consideringOnlyDependenciesInLayers()
                        .ensureAllClassesAreContainedInArchitecture();
        for (String module : MODULES) {
            Set<String> own = packagesOf(module);
            modules =
                    modules.layer(module)
                            .definedBy(
                                    describe(
                                            module,
                                            (JavaClass type) ->
                                                    own.contains(type.getPackageName())));
        }
        modules.whereLayer("server-config")
                .mayNotAccessAnyLayer()
                .whereLayer("data-protection")
                .mayOnlyAccessLayers("server-config")
                .whereLayer("server")
                .mayOnlyBeAccessedByLayers("deploy")
                .whereLayer("machine")
                .mayOnlyBeAccessedByLayers("deploy")
                .whereLayer("deploy")
                .mayNotBeAccessedByAnyLayer()
                .check(classes);
    }

    @Test
    void noPackageIsInTwoModules() throws IOException {
        var owners = new HashMap<String, String>();
        for (String module : MODULES) {
            for (String name : packagesOf(module)) {
                assertNull(owners.put(name, module), name + " is also in " + module);
            }
        }
    }

    @ArchTest
    static final ArchRule entryPointsAreOnTop =
            noUse(
                    "command|manual|training|balancer|logging|memory",
                    "io.trireme.deploy",
                    "io.trireme.deploy.embedded");

    @ArchTest
    static final ArchRule localClustersNeedNoInstaller =
            noUse("cluster|localnodes|support", packages("install|host"));

    @ArchTest
    static final ArchRule configurationAndPkiAreAtTheBottom = useOnly("config|pki|report", "wait");

    /** Features supply their state and their problems through {@code report}. */
    @ArchTest
    static final ArchRule statusImportsNoFeature = useOnly("status", "admin|config|report|wait");

    @ArchTest
    static final ArchRule bouncyCastleStaysInPki =
            noClasses()
                    .that()
                    .resideOutsideOfPackage("io.trireme.deploy.pki..")
                    .and()
                    .doNotHaveSimpleName("Secretbox")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("org.bouncycastle..");

    @ArchTest
    static final ArchRule configurationKnowsNobody =
            noClasses()
                    .that()
                    .resideInAPackage("io.trireme.deploy.config..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "io.trireme.store..", "io.trireme.apiserver..", "io.trireme.client..");

    /** Others would let a backup's keys and settings travel apart from its data. */
    @ArchTest
    static final ArchRule onlyRestorePointsOpenABackupsKeys =
            noClasses()
                    .that()
                    .resideOutsideOfPackage("io.trireme.deploy.backup..")
                    .should()
                    .dependOnClassesThat()
                    .haveNameMatching(".*\\.(SealedSecrets|KeyringInBackup|SettingsInBackup)");

    private static String packages(String alternatives) {
        return "io.trireme.deploy.(" + alternatives + ")..";
    }

    private static ArchRule noUse(String users, String... forbidden) {
        return noClasses()
                .that()
                .resideInAPackage(packages(users))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(forbidden);
    }

    /** Of the six modules' packages, the users may use only each other and the allowed ones. */
    private static ArchRule useOnly(String users, String allowed) {
        return noClasses()
                .that()
                .resideInAPackage(packages(users))
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.trireme.deploy..")
                                .and(resideOutsideOfPackage(packages(users + "|" + allowed))));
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
