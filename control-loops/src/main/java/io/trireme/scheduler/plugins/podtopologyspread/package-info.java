/** The PodTopologySpread plugin and its default constraints. */
package io.trireme.scheduler.plugins.podtopologyspread;
