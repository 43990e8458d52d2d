/**
 * The scheduling framework: the interfaces between the scheduler and its plugins, under Kubernetes'
 * names.
 *
 * <h2>Writing a plugin</h2>
 *
 * A plugin is a package under {@code plugins} and one line in {@code plugins.DefaultPlugins}. Its
 * class implements the extension points that it needs, which are nested in {@link Plugin}. Its
 * factory gets {@link PluginArguments} and a {@link Handle}, and asks the handle for every informer
 * that the plugin reads. Each {@link Profile} has its own instance. A plugin that rejects pods
 * names the changes that may help them in {@link Plugin#queueingHints}. A plugin that has nothing
 * to do for a pod returns {@link Status#SKIP} from PreFilter and PreScore.
 *
 * <h2>Threads</h2>
 *
 * One scheduling thread owns the {@link Snapshot}, the {@link Nominator} and the queue, on a
 * standby too. It runs queueing hints and every extension point from PreEnqueue to Permit, and
 * Unreserve. The snapshot does not change during a scheduling cycle. These extension points must
 * not call the API server: they use {@link Handle#runAsync}. PreBind, Bind and PostBind run on a
 * virtual thread per pod, may block, must not read the snapshot, and are interrupted when the pod
 * is deleted or the term ends; PreBind also when the pod is preempted. An exception from a plugin
 * fails the attempt of that pod only.
 *
 * <p>PreFilter, Filter, PreScore and Score write nothing but the {@link CycleState}, because {@link
 * PodEvaluator} runs them too.
 *
 * <h2>Preemption dry runs</h2>
 *
 * For each candidate node, copy the {@link NodeInfo} and the cycle state, remove or add pods on the
 * copy, report each change with {@link Handle#runRemovePod} or {@link Handle#runAddPod}, and call
 * {@link Handle#runFiltersWithNominatedPods}. One copy of the state serves one node.
 *
 * <h2>Configuration and observation</h2>
 *
 * {@link SchedulerPolicy} holds the profiles and {@link Extender}s. {@link PluginRegistry} knows
 * the plugins, their extension points and the default profile. {@link SchedulerObserver} receives
 * the measurements for metrics.
 */
package io.trireme.scheduler.framework;
