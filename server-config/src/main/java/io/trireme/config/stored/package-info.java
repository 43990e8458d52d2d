/** The form in which the store and backups hold the cluster settings and their files. */
package io.trireme.config.stored;
