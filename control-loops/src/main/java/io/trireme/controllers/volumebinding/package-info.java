/**
 * The PersistentVolume binder: binds claims and volumes, requests missing volumes from external
 * provisioners, and releases volumes whose claim is deleted.
 *
 * <p>A binding takes four writes, the volume's first: {@code claimRef}, the volume's phase, {@code
 * volumeName}, the claim's phase. The claim's annotation {@code bind-completed} records that it was
 * bound, so losing the volume afterwards means data loss. After a crash between two writes, the
 * next sync continues the binding, or unbinds a volume that its claim does not need.
 *
 * <p>A single worker runs, only on the leader, and waits until the caches show its writes. So two
 * claims never compete for one volume. {@link ClaimBindingPlan}, {@link VolumeBindingPlan} and
 * {@link io.trireme.controllers.volume.VolumeMatchPlan} are pure. The scheduler decides which node
 * a volume must reach: a {@code WaitForFirstConsumer} claim is bound after it has chosen.
 */
package io.trireme.controllers.volumebinding;
