/**
 * The attach/detach controller: creates and deletes the VolumeAttachments of CSI volumes, which a
 * driver's external attacher carries out, and keeps each Node's {@code volumesAttached}.
 *
 * <p>All state is in the API. A volume leaves {@code volumesAttached} before its VolumeAttachment
 * is deleted, in a write that fails if the kubelet has reported it in use meanwhile. The key of the
 * queue is the volume, so one worker at a time decides for all its nodes. {@link AttachmentPlan} is
 * pure.
 */
package io.trireme.controllers.attachdetach;
