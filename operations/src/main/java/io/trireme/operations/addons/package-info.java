/**
 * Add-ons: manifests that are kept in the store, applied in order, repaired and pruned.
 *
 * <p>Only the Raft leader works on them, with one thread for each add-on. All of its writes, to the
 * API and to the inventories, carry its fence.
 *
 * <ul>
 *   <li>An object is in an add-on's inventory before it is applied, and until it is gone or
 *       released. It is never in two inventories.
 *   <li>Nothing is pruned until all objects of the manifests are applied.
 *   <li>An object is deleted only in the version that was seen to have the add-on's label and field
 *       manager.
 *   <li>The servers apply only the directory {@code crds} of a Helm release, and watch the rest.
 *       {@link io.trireme.operations.addons.ChartRelease} and its helpers run in the command.
 *   <li>What a worker remembers only saves requests. A new leader starts from the store.
 * </ul>
 */
package io.trireme.operations.addons;
