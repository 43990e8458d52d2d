/** The interface through which a feature plugs into a server. */
package io.trireme.config.feature;
