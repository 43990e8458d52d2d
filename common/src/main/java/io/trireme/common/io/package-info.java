/** Writes to files that survive a power cut. */
package io.trireme.common.io;
