/** The plain HTTP ports on which the agent's parts report their health. */
package io.trireme.node.http;
