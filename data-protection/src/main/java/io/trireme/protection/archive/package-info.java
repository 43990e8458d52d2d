/**
 * The archive: full backups of the store, and the gapless changes between them. Its threads never
 * fail a server; their problems show in its status.
 *
 * <pre>
 * full-REVISION-REVISION-TIME     a backup, compressed
 * changes-LAST-AFTER-TIME         a segment: blocks of the revisions above AFTER, up to LAST
 * open-AFTER                      the segment that a server appends to
 * secrets-REVISION-REVISION-TIME  the CAs, keys and settings from REVISION on, sealed
 * key-LAST-AFTER-TIME-ID          a marker: the recovery key of the revisions above AFTER
 * jump-AFTER-AFTER-TIME-BEFORE    a marker: the time jumps after that revision
 * NAME.sealed                     any of these, off site
 * link-REVISION-REVISION-TIME     off site and sealed: the files that a full backup builds on
 * sealing-REVISION-REVISION-TIME  a marker: the server wrote that file of secrets
 * unsealed-REVISION-REVISION-TIME a marker: the server could not seal its secrets
 * position                        the store's position, in a server's own archive
 * origin                          how the archive began, and which archives it succeeds
 * last-segment                    the name of that file, in an off-site directory
 * </pre>
 *
 * <p>One directory holds one history. Secrets and markers are written before the changes that need
 * them.
 *
 * <p>A full backup is deleted before its segments, and the newest chain only by a purge. A
 * transaction is never split between blocks. A raise of the cluster version begins a new segment,
 * whose first line names that version. Values stay as the store has them, so Secrets stay
 * encrypted.
 */
package io.trireme.protection.archive;
