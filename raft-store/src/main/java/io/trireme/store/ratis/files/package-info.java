/**
 * A member's data directory ({@link io.trireme.store.ratis.files.DataFolder}): its identity file,
 * its checkpoints, free disk space, and checks of Ratis' files before Ratis reads them. Each reason
 * why a directory cannot be used is an exception with a message for the operator.
 */
package io.trireme.store.ratis.files;
