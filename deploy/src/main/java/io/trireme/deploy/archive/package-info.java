/** The archive: full backups of the store, and the gapless changes between them. */
package io.trireme.deploy.archive;
