package io.trireme.scheduler.plugins.defaultpreemption;

import io.trireme.scheduler.framework.Extender;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** The extenders' verb {@code preempt}, which may drop candidates and change their victims. */
final class ExtenderReview {
    private static final Logger log = LoggerFactory.getLogger(ExtenderReview.class);

    private ExtenderReview() {}

    /** Throws the failure of an extender that is not ignorable. */
    static List<Candidate> accepted(DryRun dryRun, List<Candidate> found)
            throws InterruptedException {
        List<Candidate> candidates = found;
        for (Extender extender : dryRun.handle().extenders()) {
            if (candidates.isEmpty() || !extender.isInterested(dryRun.preemptor().pod())) {
                continue;
            }
            try {
                candidates = ask(extender, dryRun, candidates);
            } catch (RuntimeException e) {
                if (!extender.isIgnorable()) {
                    throw e;
                }
                log.atWarn()
                        .addKeyValue("extender", extender.name())
                        .addKeyValue("reason", e.getMessage())
                        .log("ignorable extender failed during preemption");
            }
        }
        return candidates;
    }

    private static List<Candidate> ask(Extender extender, DryRun dryRun, List<Candidate> candidates)
            throws InterruptedException {
        var offered = new LinkedHashMap<String, Extender.Victims>();
        for (Candidate one : candidates) {
            var pods = one.victims().stream().map(Victim::info).toList();
            offered.put(one.node(), new Extender.Victims(pods, one.pdbViolations()));
        }
        var response = extender.preempt(dryRun.preemptor().pod(), offered);
        var accepted = new ArrayList<Candidate>();
        for (Candidate one : candidates) {
            Extender.Victims victims = response.get(one.node());
            if (victims != null && !victims.pods().isEmpty()) {
                var pods = victims.pods().stream().map(dryRun::victim).toList();
                accepted.add(new Candidate(one.node(), pods, victims.pdbViolations()));
            } else if (victims != null && !extender.isIgnorable()) {
                throw new IllegalStateException(
                        "expected at least one victim pod on node \"" + one.node() + '"');
            }
        }
        return accepted;
    }
}
