/** The NodeResourcesBalancedAllocation plugin. */
package io.trireme.scheduler.plugins.balancedallocation;
