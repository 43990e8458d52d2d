package io.trireme.server.scheduling;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.client.ApiClient;
import io.trireme.client.informer.SharedInformers;
import io.trireme.config.ConfigException;
import io.trireme.config.SchedulerSettings;
import io.trireme.controllers.spread.SpreadConfig;
import io.trireme.election.ElectionConfig;
import io.trireme.scheduler.Scheduler;
import io.trireme.scheduler.SchedulerConfig;
import io.trireme.scheduler.config.SchedulerConfigFile;
import io.trireme.scheduler.framework.DisplacedPod;
import io.trireme.scheduler.framework.Evaluation;
import io.trireme.scheduler.framework.NodeLossEvaluator;
import io.trireme.scheduler.framework.PodEvaluator;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.SchedulerPolicy;
import io.trireme.scheduler.plugins.DefaultPlugins;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The scheduler of one server. Its policy is checked before anything starts, while the scheduler
 * itself opens only once the server is ready.
 */
public final class BuiltInScheduler implements PodEvaluator, NodeLossEvaluator {
    /** Empty if the scheduler is disabled. */
    private final Optional<SchedulerPolicy> policy;

    private final SchedulerMetrics metrics;
    private volatile Optional<Scheduler> running = Optional.empty();

    private BuiltInScheduler(Optional<SchedulerPolicy> policy) {
        this.policy = policy;
        this.metrics =
                new SchedulerMetrics(policy.map(SchedulerPolicy::profiles).orElse(List.of()));
    }

    /**
     * @throws ConfigException naming the file and what is wrong in it
     */
    public static BuiltInScheduler of(SchedulerSettings settings) {
        if (!settings.enabled()) {
            return new BuiltInScheduler(Optional.empty());
        }
        return new BuiltInScheduler(
                Optional.of(
                        settings.file()
                                .map(BuiltInScheduler::read)
                                .orElseGet(() ->
                                        SchedulerPolicy.of(
                                                DefaultPlugins.registry()
                                                        .defaultProfile(Profile.DEFAULT_NAME)))));
    }

    private static SchedulerPolicy read(Path file) {
        try {
            SchedulerPolicy policy = SchedulerConfigFile.read(file, DefaultPlugins.registry());
            Scheduler.validate(policy);
            return policy;
        } catch (NoSuchFileException e) {
            throw new ConfigException("the scheduler-config " + file + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new ConfigException(
                    "the scheduler-config " + file + " is not readable by this user", e);
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException("scheduler-config " + file + ": " + e.getMessage(), e);
        }
    }

    /** The {@code scheduler_*} metrics; none if the scheduler is disabled. */
    public Optional<MetricSource> metrics() {
        return policy.map(_ -> metrics);
    }

    /** Opens the scheduler unless it is disabled. The caller closes it. */
    public Optional<Scheduler> open(
            ElectionConfig election,
            ApiClient client,
            SharedInformers informers,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry registry) {
        running =
                policy.map(one ->
                        Scheduler.open(
                                SchedulerConfig.of(election).withPolicy(one),
                                client,
                                informers,
                                clock,
                                random,
                                registry,
                                metrics));
        return running;
    }

    @Override
    public Evaluation evaluate(Pod pod) throws InterruptedException {
        return requireRunning().evaluate(pod);
    }

    @Override
    public List<DisplacedPod> evaluateLoss(
            String nodeName, Function<Pod, Optional<String>> fenceObstacle)
            throws InterruptedException {
        return requireRunning().evaluateLoss(nodeName, fenceObstacle);
    }

    private Scheduler requireRunning() {
        if (policy.isEmpty()) {
            throw new IllegalArgumentException(
                    "the built-in scheduler is disabled (disable-scheduler)");
        }
        return running.orElseThrow(
                () -> new IllegalStateException("the scheduler has not started"));
    }

    /** As {@link SpreadConfig.Placement}. An extender is not asked. */
    public Set<String> bestNodes(Pod pod) throws InterruptedException {
        String scheduler = PodInfo.of(pod).schedulerName();
        if (running.filter(one -> !one.isLoading()).isEmpty()
                || policy.stream()
                        .flatMap(one -> one.profiles().stream())
                        .noneMatch(profile -> profile.schedulerName().equals(scheduler))) {
            return Set.of();
        }
        return evaluate(pod).bestNodes();
    }
}
