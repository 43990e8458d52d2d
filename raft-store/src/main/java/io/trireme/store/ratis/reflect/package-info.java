/** The only access to private parts of Ratis (docs/decisions/raft-log.md). */
package io.trireme.store.ratis.reflect;
