/**
 * Scheduled backups of a server, and the {@link io.trireme.protection.backup.RestorePoint}, which
 * alone writes and opens the keys and settings beside a backup. One thread takes the backups; its
 * failures are logged and counted, and never stop the server. A backup gets its final name only
 * after it is verified, and older ones are deleted only after that.
 */
package io.trireme.protection.backup;
