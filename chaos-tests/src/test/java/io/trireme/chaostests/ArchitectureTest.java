package io.trireme.chaostests;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/**
 * Faults are done to processes: no test here may look inside a server. leader-election is a library
 * for any program, so clients may use it. CSI's generated stubs are a public protocol, which a
 * test's driver speaks.
 */
@AnalyzeClasses(packages = {"io.trireme.chaos", "io.trireme.chaostests"})
final class ArchitectureTest {
    @ArchTest
    static final ArchRule serversAreKnownFromOutsideOnly =
            noClasses()
                    .should()
                    .dependOnClassesThat(
                            resideInAnyPackage(
                                            "io.trireme.(config|protection|operations|server|machine|deploy)..",
                                            "io.trireme.store..",
                                            "io.trireme.apiserver..",
                                            "io.trireme.controllers..",
                                            "io.trireme.scheduler..",
                                            "io.trireme.node..")
                                    .and(resideOutsideOfPackage("io.trireme.node.kubelet.csi.v1"))
                                    .and(
                                            resideOutsideOfPackage(
                                                    "io.trireme.node.kubelet.plugin.v1")));
}
