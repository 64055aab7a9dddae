invoices:
  parties: parties.yaml
