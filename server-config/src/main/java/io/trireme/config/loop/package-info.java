/** The loop in which a feature of a server repeats its work. */
package io.trireme.config.loop;
