package io.trireme.node;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

import java.nio.file.Files;
import java.time.InstantSource;

/** The arrows of this module. */
@AnalyzeClasses(packages = "io.trireme.node", importOptions = DoNotIncludeTests.class)
final class ArchitectureTest {
    @ArchTest
    static final ArchRule useTheClientOnly =
            noClasses()
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "io.trireme.store..",
                            "io.trireme.apiserver.registry..",
                            "io.trireme.apiserver.server..",
                            "io.trireme.controllers..",
                            "io.trireme.scheduler..");

    @ArchTest
    static final ArchRule decisionsArePure =
            noClasses()
                    .that()
                    .haveSimpleName("PodLifecycle")
                    .or()
                    .haveSimpleName("NodeRegistration")
                    .should()
                    .dependOnClassesThat()
                    .haveFullyQualifiedName("java.time.InstantSource")
                    .orShould()
                    .dependOnClassesThat()
                    .resideInAnyPackage("java.io..", "java.net..", "io.trireme.client..");

    @ArchTest
    static final ArchRule electionIsPure =
            noClasses()
                    .that()
                    .haveNameMatching(".*\\.announce\\.(Election|Frames)(\\$.*)?")
                    .should()
                    .dependOnClassesThat()
                    .haveNameMatching(
                            "java\\.(time|lang\\.(System|Thread|foreign)|util\\.(concurrent|random)).*");

    @ArchTest
    static final ArchRule failureDetectorIsPure =
            noClasses()
                    .that()
                    .haveNameMatching(".*\\.liveness\\.(FailureDetector|Ring)(\\$.*)?")
                    .should()
                    .dependOnClassesThat()
                    .haveNameMatching(
                            "java\\.(time|nio\\.channels|lang\\.(System|Thread)|util\\.(concurrent|random)).*");

    @ArchTest
    static final ArchRule kubeletPlansArePure =
            noClasses()
                    .that()
                    .resideInAnyPackage("..kubelet.pod", "..kubelet.config")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "java.util.concurrent..",
                            "..node.task",
                            "..node.cri",
                            "..kubelet.worker",
                            "..kubelet.runtime")
                    .orShould()
                    .dependOnClassesThat()
                    .belongToAnyOf(
                            InstantSource.class, Files.class, Thread.class, NodeContext.class);

    @ArchTest
    static final ArchRule policyPlanIsPure =
            noClasses()
                    .that()
                    .haveNameMatching(
                            ".*\\.policy\\.(Policy(Plan|Rules)?|DnsAccess|LocalPod|IpBlocks|Intervals)")
                    .should()
                    .dependOnClassesThat()
                    .haveNameMatching(
                            ".*\\.(Commands|Nftables|Files|NodeContext|Informer|Deadline)");

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.trireme.node.(**)").should().beFreeOfCycles();

    /** Only the agent knows all parts. The pod network is not listed: the proxy reads its types. */
    @ArchTest
    static final ArchRule partsAreIndependent =
            slices().matching(
                            "io.trireme.node.(kubelet|policy|proxy|loadbalancer|dns|liveness|hollow)..")
                    .should()
                    .notDependOnEachOther();

    /** Hollow nodes would lack a watch that is opened elsewhere. */
    @ArchTest
    static final ArchRule watchesAreDeclaredInOnePlace =
            noClasses()
                    .that()
                    .haveNameNotMatching(".*\\.(AgentWatch|WatchedObject)")
                    .should()
                    .accessTargetWhere(
                            DescribedPredicate.describe(
                                    "opens a watch",
                                    access ->
                                            access.getTargetOwner()
                                                            .getName()
                                                            .startsWith("io.trireme.client.")
                                                    && access.getName().matches("informer|watch")));
}
