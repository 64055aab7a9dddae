# The companies and numbers are fictional.
parties:
  mia:
    name: Mia Fertigung GmbH
    street: Werkstraße 12
    postcode: "80331"
    city: München
    country: DE
    vat-id: DE123456789
  cy:
    name: Cy & Partner KG
    street: Hafenweg 3
    postcode: "20457"
    city: Hamburg
    country: DE
vat:
  category: S
  rate: 19
