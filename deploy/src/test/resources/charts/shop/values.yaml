tag: one
extra: {}
