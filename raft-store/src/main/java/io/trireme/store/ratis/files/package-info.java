/**
 * A member's data directory ({@link io.trireme.store.ratis.files.DataFolder}): its member record,
 * its checkpoints, its stored members and free disk space. Each reason why a directory cannot be
 * used is an exception with a message for the operator.
 */
package io.trireme.store.ratis.files;
