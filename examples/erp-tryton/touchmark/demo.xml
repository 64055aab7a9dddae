<?xml version="1.0"?>
<!-- A company that moulds knobs from pellets. Remove this file from tryton.cfg for a real database. -->
<tryton>
  <data noupdate="1">
    <record model="currency.currency" id="euro">
      <field name="name">Euro</field>
      <field name="code">EUR</field>
    </record>
    <record model="party.party" id="party">
      <field name="name">Mia's factory</field>
    </record>
    <record model="company.company" id="company">
      <field name="party" ref="party"/>
      <field name="currency" ref="euro"/>
    </record>
    <!-- trytond-admin sets this user's password, and makes it an administrator. -->
    <record model="res.user" id="admin">
      <field name="login">admin</field>
      <field name="name">Administrator</field>
      <!-- `ref` returns "MODEL,ID". -->
      <field name="companies" eval="[('add', [int(ref('company').split(',')[1])])]"/>
      <field name="company" ref="company"/>
    </record>

    <record model="product.template" id="pellets_template">
      <field name="name">Nylon pellets</field>
      <field name="code">PELLETS</field>
      <field name="default_uom" ref="product.uom_kilogram"/>
      <field name="lot_required" eval="['storage']"/>
    </record>
    <record model="product.product" id="pellets">
      <field name="template" ref="pellets_template"/>
    </record>
    <record model="product.template" id="knob_template">
      <field name="name">Knob</field>
      <field name="code">KNOB</field>
      <field name="default_uom" ref="product.uom_unit"/>
      <field name="lot_required" eval="['storage']"/>
      <field name="producible" eval="True"/>
      <field name="salable" eval="True"/>
      <field name="sale_uom" ref="product.uom_unit"/>
    </record>
    <record model="product.product" id="knob">
      <field name="template" ref="knob_template"/>
    </record>
    <record model="production.bom" id="knob_bom">
      <field name="name">Knob</field>
      <field name="inputs" eval="[('create', [{'quantity': 20,
        'product': int(ref('pellets').split(',')[1]), 'unit': int(ref('product.uom_gram').split(',')[1])}])]"/>
      <field name="outputs" eval="[('create', [{'quantity': 1,
        'product': int(ref('knob').split(',')[1]), 'unit': int(ref('product.uom_unit').split(',')[1])}])]"/>
    </record>
  </data>
</tryton>
