/**
 * The nodes that their peers report as unreachable. It is no controller and writes nothing: the
 * controllers of endpoints and of the node lifecycle each keep a {@code SuspectedNodes}, on standby
 * too. {@code SuspicionState} is its pure core.
 */
package io.trireme.controllers.suspicion;
