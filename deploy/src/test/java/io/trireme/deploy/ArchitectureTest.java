package io.trireme.deploy;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** The arrows of this module. */
@AnalyzeClasses(packages = "io.trireme.deploy", importOptions = DoNotIncludeTests.class)
final class ArchitectureTest {
    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.trireme.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule layersUseOnlyThoseBelow =
            layeredArchitecture()
                    .consideringOnlyDependenciesInLayers()
                    .ensureAllClassesAreContainedInArchitecture()
                    .layer("entry points")
                    .definedBy("io.trireme.deploy", "io.trireme.deploy.embedded")
                    .layer("commands")
                    .definedBy(packages("command|manual|training|balancer"))
                    .layer("installer")
                    .definedBy("io.trireme.deploy.install..", "io.trireme.deploy.host..")
                    .layer("local clusters")
                    .definedBy(packages("cluster|localnodes"))
                    .layer("wiring")
                    .definedBy("io.trireme.deploy.server..")
                    .layer("features")
                    .definedBy(
                            packages(
                                    "address|archive|backup|certificates|check|console|encryption"),
                            packages("history|images|importing|join|logging|loop|loopback"),
                            packages(
                                    "addons|operations|recovery|restart|rotation|settings|timeline|upgrade"),
                            packages(
                                    "memory|monitoring|roles|scheduling|status|store|support|virtualip"))
                    .layer("configuration")
                    .definedBy(packages("config|pki"))
                    .whereLayer("entry points")
                    .mayNotBeAccessedByAnyLayer()
                    .whereLayer("commands")
                    .mayOnlyBeAccessedByLayers("entry points")
                    .whereLayer("installer")
                    .mayOnlyBeAccessedByLayers("entry points", "commands")
                    .whereLayer("wiring")
                    .mayOnlyAccessLayers("features", "configuration")
                    .whereLayer("features")
                    .mayOnlyAccessLayers("configuration")
                    .whereLayer("configuration")
                    .mayNotAccessAnyLayer();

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
        return "io.trireme.deploy.[" + alternatives + "]..";
    }
}
