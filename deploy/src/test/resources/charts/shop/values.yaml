tag: one
extra: {}
password: ""
