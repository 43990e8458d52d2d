package io.trireme.deploy.addons;

import io.trireme.deploy.addons.AddonStatus.Finding;
import io.trireme.deploy.addons.AddonStatus.Phase;
import io.trireme.deploy.addons.AddonStore.Spec;

import java.util.List;
import java.util.Optional;

/** The part of a pass that follows a Helm release, and prunes what Helm was not allowed to. */
final class ReleaseObserver {
    private Optional<HelmRelease> latest = Optional.empty();
    private List<Manifest> objects = List.of();

    void sync(AddonSync.Parts parts, AddonSync pass, Spec spec) throws InterruptedException {
        String namespace = spec.releaseNamespace();
        var found =
                HelmRelease.findLatest(
                        parts.client(), namespace, parts.ownership().addon(), HelmRelease.CURRENT);
        if (!found.equals(latest)) {
            objects = found.map(HelmRelease::objects).orElse(List.of());
            latest = found;
        }
        String result = spec.options().get(Change.HELM_RESULT);
        boolean deployed = result != null && latest.filter(one -> one.is("deployed")).isPresent();
        pass.observe(objects, namespace, deployed);
        if (result == null) {
            pass.report(Finding.of("", Health.waiting(Finding.AWAITS_HELM)));
        } else if (latest.isEmpty()) {
            pass.fail("Helm has no such release; repeat `trireme addon add`, or remove the add-on");
        } else if (!deployed) {
            String state = "Helm: " + latest.get().info().description();
            pass.report(
                    Finding.of(
                            "",
                            latest.get().is("pending-.*")
                                    ? Health.waiting(state)
                                    : Health.failed(state)));
        } else if (!result.equals(latest.get().digest())) {
            // Whoever may write the namespace's Secrets can write a revision, so it prunes nothing.
            String remark = "Helm's revision is not from the last `addon add`; see `helm history`";
            pass.report(Finding.of("", new Health(Phase.HEALTHY, remark)));
        } else if (!pass.hasErrors()) {
            pass.prune(spec);
        }
    }

    /** About the heap that the release's text and its objects take. */
    long sizeBytes() {
        return latest.map(one -> 2L * one.manifest().length()).orElse(0L);
    }
}
