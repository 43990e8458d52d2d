debug: true
claim: true
host: old
password: ""
extra: {}
login: {}
