/**
 * In-use protection for PersistentVolumeClaims, PersistentVolumes and VolumeAttributesClasses. Each
 * is created with a finalizer, which these three controllers remove once the object is unused. Each
 * controller has its own queue and runs only on the leader. {@link
 * io.trireme.controllers.volumeprotection.ProtectionPlan} is pure.
 */
package io.trireme.controllers.volumeprotection;
