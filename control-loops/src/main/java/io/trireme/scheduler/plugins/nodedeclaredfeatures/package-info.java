/** The NodeDeclaredFeatures plugin. */
package io.trireme.scheduler.plugins.nodedeclaredfeatures;
