/**
 * PersistentVolume and claim logic shared by the binder and the scheduler: their references to each
 * other, matching a volume to a claim, and reserving it.
 */
package io.trireme.controllers.volume;
