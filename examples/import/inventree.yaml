# Maps InvenTree's tables, exported as CSV. See docs/guide/how-to/import-data.md.
# A part's number is its IPN, or its name if it has none.
decimal: point

# parts.csv
parts:
  fields:
    number: IPN | name
    name: description | name
    unit: units

# supplier-parts.csv
supplier-parts:
  joins:
    item: { file: parts.csv, from: part }
    company: { file: companies.csv, from: supplier }
  fields:
    part: item.IPN | item.name
    revision: item.revision
    supplier: company.name
    supplierPart: SKU

# bom.csv. Touchmark has no variants, so a variant gets its own lines but not those that it inherits.
bills:
  joins:
    parent: { file: parts.csv, from: part }
    child: { file: parts.csv, from: sub_part }
  fields:
    part: parent.IPN | parent.name
    revision: parent.revision
    perUnit: parent.units
    component: child.IPN | child.name
    componentRevision: child.revision
    unit: child.units

# bom-substitutes.csv
substitutes:
  joins:
    line: { file: bom.csv, from: bom_item }
    parent: { file: parts.csv, from: line.part }
    child: { file: parts.csv, from: line.sub_part }
    other: { file: parts.csv, from: part }
  fields:
    part: parent.IPN | parent.name
    revision: parent.revision
    component: child.IPN | child.name
    componentRevision: child.revision
    substitute: other.IPN | other.name
    substituteRevision: other.revision

# stock.csv, with --serials-per-part
stock:
  joins:
    item: { file: parts.csv, from: part }
    source: { file: supplier-parts.csv, from: supplier_part }
    company: { file: companies.csv, from: source.supplier }
  fields:
    reference: id
    part: item.IPN | item.name
    revision: item.revision
    unit: item.units
    supplier: company.name
    bestBefore: expiry_date
    installedIn: belongs_to
    status:
      values:
        10: available
        50: quarantined # Attention needed
        55: quarantined # Damaged
        65: quarantined # Rejected
        75: quarantined
        85: quarantined # Returned

# purchase-order-lines.csv. Quantities and prices are for the supplier's packs.
purchase-orders:
  joins:
    order: { file: purchase-orders.csv, from: order }
    company: { file: companies.csv, from: order.supplier }
    source: { file: supplier-parts.csv, from: part }
    item: { file: parts.csv, from: source.part }
  fields:
    reference: order.reference
    supplier: company.name
    part: item.IPN | item.name
    revision: item.revision
    unit: item.units
    packSize: source.pack_quantity_native
    price: purchase_price
    currency: purchase_price_currency | company.currency
    due: target_date | order.target_date
    status:
      from: order.status
      values: { 10: draft, 20: open, 30: completed, 40: cancelled }
