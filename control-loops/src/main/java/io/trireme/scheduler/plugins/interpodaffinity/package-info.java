/** The InterPodAffinity plugin and its index of pods and terms. */
package io.trireme.scheduler.plugins.interpodaffinity;
