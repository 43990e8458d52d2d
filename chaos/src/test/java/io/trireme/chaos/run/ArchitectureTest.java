package io.trireme.chaos.run;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.trireme.chaos", importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {
    @ArchTest
    static final ArchRule checkersAndPlansArePure =
            noClasses()
                    .that()
                    .resideInAnyPackage("..life.plan", "..life.check")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "io.trireme.client..",
                            "java.nio.file..",
                            "java.net..",
                            "java.util.concurrent..");

    @ArchTest
    static final ArchRule checkersAndReportKnowNoTargetOrScenario =
            noClasses()
                    .that()
                    .resideInAnyPackage("..chaos.history", "..chaos.report")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage("..chaos.targets", "..chaos.scenario", "..chaos.run");
}
