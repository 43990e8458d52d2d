/**
 * The informers that controllers share, with their indexes. They run on standbys too. Reads are
 * thread-safe; the objects are shared and must not be modified.
 */
package io.trireme.controllers.cache;
