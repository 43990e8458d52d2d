/** The DefaultBinder plugin. */
package io.trireme.scheduler.plugins.defaultbinder;
