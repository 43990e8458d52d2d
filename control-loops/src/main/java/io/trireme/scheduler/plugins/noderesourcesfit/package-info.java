/** The NodeResourcesFit plugin and its scoring strategies. */
package io.trireme.scheduler.plugins.noderesourcesfit;
