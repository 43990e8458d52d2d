/** The SchedulingGates plugin. */
package io.trireme.scheduler.plugins.schedulinggates;
