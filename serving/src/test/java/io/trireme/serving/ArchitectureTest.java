package io.trireme.serving;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** The dependencies of this module. */
@AnalyzeClasses(
        packages = {"io.trireme.serving", "io.trireme.apiserver"},
        importOptions = DoNotIncludeTests.class)
final class ArchitectureTest {
    /** A node agent loads this module, and must not need the store or its libraries. */
    @ArchTest
    static final ArchRule usesFewLibraries =
            classes()
                    .that()
                    .resideInAPackage("io.trireme.serving..")
                    .should()
                    .onlyDependOnClassesThat()
                    .resideInAnyPackage(
                            "java..",
                            "io.trireme.api.cache",
                            "io.trireme.api.io",
                            "javax..",
                            "io.netty..",
                            "org.slf4j..",
                            "com.codahale.metrics",
                            "io.trireme.api.pem",
                            "io.trireme.common..",
                            "io.trireme.api.status",
                            "io.trireme.apiserver",
                            "io.trireme.apiserver.http",
                            "io.trireme.serving..");

    @ArchTest
    static final ArchRule sharedTypesKnowNeitherNettyNorTheServer =
            noClasses()
                    .that()
                    .resideInAnyPackage(
                            "io.trireme.serving",
                            "io.trireme.apiserver",
                            "io.trireme.apiserver.metrics")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage("io.netty..", "io.trireme.serving.http");
}
