module example.org/tickets

go 1.26.0

require mc v0.0.0

replace mc => ../mc
