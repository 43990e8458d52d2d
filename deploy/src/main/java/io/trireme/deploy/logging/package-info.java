/** Logback appenders with which a stalled disk or a full pipe does not block the process. */
package io.trireme.deploy.logging;
