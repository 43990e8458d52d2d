/** The configuration of a server's store member, which restores and address changes need too. */
package io.trireme.config.store;
