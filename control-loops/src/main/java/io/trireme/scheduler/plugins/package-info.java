/** The default plugins of Kubernetes 1.36, one package each, and their registration. */
package io.trireme.scheduler.plugins;
