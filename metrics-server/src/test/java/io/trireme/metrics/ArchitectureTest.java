package io.trireme.metrics;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

import java.time.InstantSource;

/** The arrows of this module. */
@AnalyzeClasses(packages = "io.trireme.metrics", importOptions = DoNotIncludeTests.class)
final class ArchitectureTest {
    @ArchTest
    static final ArchRule usesNeitherStoreNorRegistry =
            noClasses()
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "io.trireme.store..", "io.trireme.apiserver.registry..", "io.netty..");

    @ArchTest
    static final ArchRule usageIsPure =
            noClasses()
                    .that()
                    .resideInAPackage("io.trireme.metrics.usage")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "java.io..",
                            "java.util.concurrent..",
                            "io.trireme.apiserver..",
                            "io.trireme.client..")
                    .orShould()
                    .dependOnClassesThat()
                    .belongToAnyOf(Thread.class, InstantSource.class, System.class);

    @ArchTest
    static final ArchRule packagesHaveNoCycle =
            slices().matching("io.trireme.metrics.(*)").should().beFreeOfCycles();
}
