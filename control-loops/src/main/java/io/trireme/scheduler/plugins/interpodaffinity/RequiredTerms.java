package io.trireme.scheduler.plugins.interpodaffinity;

import io.trireme.scheduler.framework.AffinityTerm;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.topology.DomainCounts;

import java.util.ArrayList;
import java.util.List;

/** The required terms that bear on one pod during a scheduling cycle: its own and other pods'. */
final class RequiredTerms {
    private static final String PLUGIN = "InterPodAffinity";
    private static final Status AFFINITY =
            Status.unresolvable("node(s) didn't match pod affinity rules").withPlugin(PLUGIN);
    private static final Status ANTI_AFFINITY =
            Status.unschedulable("node(s) didn't match pod anti-affinity rules").withPlugin(PLUGIN);
    private static final Status EXISTING =
            Status.unschedulable("node(s) didn't satisfy existing pods anti-affinity rules")
                    .withPlugin(PLUGIN);

    private final AffinityIndex index;
    private final PodInfo pod;
    private final List<AffinityTerm> affinity;
    private final List<AffinityTerm> antiAffinity;
    private final boolean selectsItself;
    private final List<DomainCounts> wanted;
    private final List<DomainCounts> avoided;
    private final List<DomainCounts> repelling;

    // What a dry run has added to the three kinds of counts on its node.
    private int wantedDelta;
    private int avoidedDelta;
    private int repellingDelta;

    RequiredTerms(AffinityIndex index, PodInfo pod) {
        this.index = index;
        this.pod = pod;
        affinity = ofKind(pod.affinityTerms(), AffinityTerm.Kind.REQUIRED_AFFINITY);
        antiAffinity = ofKind(pod.affinityTerms(), AffinityTerm.Kind.REQUIRED_ANTI_AFFINITY);
        selectsItself = isWanted(pod);
        wanted = new ArrayList<>();
        avoided = new ArrayList<>();
        repelling = new ArrayList<>();
        affinity.forEach(term -> wanted.add(index.countSelected(affinity, term.topologyKey())));
        antiAffinity.forEach(
                term -> avoided.add(index.countSelected(List.of(term), term.topologyKey())));
        ofKind(index.termsSelecting(pod), AffinityTerm.Kind.REQUIRED_ANTI_AFFINITY)
                .forEach(term -> repelling.add(index.countHaving(term)));
    }

    RequiredTerms(RequiredTerms original) {
        index = original.index;
        pod = original.pod;
        affinity = original.affinity;
        antiAffinity = original.antiAffinity;
        selectsItself = original.selectsItself;
        wanted = original.wanted;
        avoided = original.avoided;
        repelling = original.repelling;
        wantedDelta = original.wantedDelta;
        avoidedDelta = original.avoidedDelta;
        repellingDelta = original.repellingDelta;
    }

    static List<AffinityTerm> ofKind(List<AffinityTerm> terms, AffinityTerm.Kind kind) {
        return terms.isEmpty()
                ? terms
                : terms.stream().filter(term -> term.kind() == kind).toList();
    }

    private boolean isWanted(PodInfo other) {
        return !affinity.isEmpty()
                && affinity.stream().allMatch(term -> index.selects(term, other));
    }

    boolean isEmpty() {
        return wanted.isEmpty() && avoided.isEmpty() && repelling.isEmpty();
    }

    /** Accounts for a pod that a dry run adds to (1) or removes from (-1) its node. */
    void update(PodInfo other, NodeInfo node, int sign) {
        if (isWanted(other)) {
            wantedDelta += sign;
        }
        avoidedDelta += sign * applying(antiAffinity, other, node);
        repellingDelta +=
                sign
                        * applying(
                                ofKind(
                                        other.affinityTerms(),
                                        AffinityTerm.Kind.REQUIRED_ANTI_AFFINITY),
                                pod,
                                node);
    }

    private int applying(List<AffinityTerm> terms, PodInfo target, NodeInfo node) {
        return (int)
                terms.stream()
                        .filter(term ->
                                node.labels().containsKey(term.topologyKey())
                                        && index.selects(term, target))
                        .count();
    }

    Status check(NodeInfo node) {
        if (!satisfiesAffinity(node)) {
            return AFFINITY;
        }
        if (sum(avoided, node) + avoidedDelta > 0) {
            return ANTI_AFFINITY;
        }
        return sum(repelling, node) + repellingDelta > 0 ? EXISTING : Status.SUCCESS;
    }

    /** The first of a group of pods with affinity to each other may go to any labeled node. */
    private boolean satisfiesAffinity(NodeInfo node) {
        boolean everyDomainHasOne = true;
        boolean first = selectsItself;
        for (DomainCounts counts : wanted) {
            if (!counts.hasDomain(node)) {
                return false;
            }
            everyDomainHasOne &= counts.count(node) + wantedDelta > 0;
            first &= counts.total() + wantedDelta == 0;
        }
        return everyDomainHasOne || first;
    }

    private static int sum(List<DomainCounts> all, NodeInfo node) {
        int sum = 0;
        for (DomainCounts counts : all) {
            sum += counts.count(node);
        }
        return sum;
    }
}
