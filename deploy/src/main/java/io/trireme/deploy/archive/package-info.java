/**
 * The archive: full backups of the store, and the gapless changes between them. Its threads never
 * fail a server; their problems show in its status.
 *
 * <pre>
 * full-REVISION-REVISION-TIME     a backup, compressed
 * changes-LAST-AFTER-TIME         a segment: blocks of the revisions above AFTER, up to LAST
 * open-AFTER                      the segment that a server appends to
 * secrets-REVISION-REVISION-TIME  the CAs, keys and settings, sealed
 * NAME.sealed                     any of these, off site
 * </pre>
 *
 * <p>A full backup is deleted before its segments, and the newest chain only by a purge. A
 * transaction is never split between blocks. Values stay as the store has them, so Secrets stay
 * encrypted.
 */
package io.trireme.deploy.archive;
