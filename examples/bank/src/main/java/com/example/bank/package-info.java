/** A bank with an administrator, an index, an event log and a second version. */
@NullMarked
package com.example.bank;

import org.jspecify.annotations.NullMarked;
