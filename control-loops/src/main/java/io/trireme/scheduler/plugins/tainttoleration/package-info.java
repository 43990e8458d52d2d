/** The TaintToleration plugin. */
package io.trireme.scheduler.plugins.tainttoleration;
