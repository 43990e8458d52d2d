/** The only access to private parts of Ratis (decision 0027). */
package io.trireme.store.ratis.reflect;
