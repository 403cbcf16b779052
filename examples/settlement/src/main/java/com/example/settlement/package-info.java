/** A settlement ledger that competing organisations share. */
@NullMarked
package com.example.settlement;

import org.jspecify.annotations.NullMarked;
