export const KINDS = {
  parts: { label: "Parts", list: ["/parts", "See your parts"] },
  bills: { label: "Bills of materials", list: ["/parts", "See your parts"] },
  stock: { label: "Stock", list: ["/lists/lots", "See your stock"] },
  serials: { label: "Serial numbers", list: ["/lists/lots", "See your stock"] },
  "purchase-orders": { label: "Purchase orders", list: ["/purchase-orders", "See your purchase orders"] },
  "supplier-parts": { label: "Suppliers' part numbers", list: ["/parts", "See your parts"] },
  substitutes: { label: "Substitutes", list: ["/parts", "See your parts"] },
} as const;
