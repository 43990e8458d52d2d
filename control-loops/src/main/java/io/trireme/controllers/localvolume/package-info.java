/**
 * The built-in provisioner of {@code local} PersistentVolumes, and its default StorageClass. It is
 * idle until a node offers local volumes.
 *
 * <p>The controller creates and deletes the objects; nodes create and remove directories on its
 * request ({@link io.trireme.api.volume.LocalVolumeProtocol}). A node's requests are computed from
 * its PersistentVolumes alone, and a finalizer keeps each until the node has confirmed its removal.
 * One worker runs. {@link LocalVolumePlan} and {@link ProvisioningPlan} are pure.
 */
package io.trireme.controllers.localvolume;
