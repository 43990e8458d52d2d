/** The names and annotations by which controllers and nodes agree on volumes. Pure. */
package io.trireme.api.volume;
