/**
 * The backup format: the state of a store at one revision, in a self-describing file with a
 * checksum.
 *
 * <pre>
 * 16 bytes      TRIREME-BACKUP\r\n
 *  4 bytes      version of the format: 3; formats 1 and 2 have no record 6, and format 1 no record 5
 * records       kind (1 byte), size of the rest (4 bytes), the rest:
 *   1 origin    one, the first: cluster, creator, time, revision, compact revision,
 *               confirmed by a quorum
 *   6 version   in format 3 only, one: the cluster version
 *   2 lease     by id, as unsigned numbers
 *   5 auth      a row of users or roles, in order: size of its name, name, value
 *   3 key       in key order: created, modified, version, lease, size of the key, key, value
 *   4 end       one, the last: how many leases and keys there are
 * zeros         up to a multiple of 512 bytes
 * 32 bytes      SHA-256 of all preceding bytes
 * </pre>
 *
 * Numbers are big-endian. The padding and the position of the checksum match etcd's snapshots,
 * because etcdctl rejects a download of any other size. A backup contains no history: a restored
 * store is compacted, so clients of the old one must relist.
 *
 * <p>This package starts no threads and does not depend on the storage engine. It streams one
 * record at a time, so memory is bounded by the largest record plus the lease IDs.
 */
package io.trireme.store.backup;
