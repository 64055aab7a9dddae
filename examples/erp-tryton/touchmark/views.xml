<?xml version="1.0"?>
<tryton>
  <data>
    <record model="ir.ui.view" id="message_list">
      <field name="model">touchmark.message</field>
      <field name="type">tree</field>
      <field name="data"><![CDATA[
        <tree>
          <field name="kind"/><field name="title" expand="1"/><field name="state"/><field name="error" expand="2"/>
          <button name="retry"/>
        </tree>
      ]]></field>
    </record>
    <record model="ir.action.act_window" id="message_action">
      <field name="name">Touchmark Messages</field>
      <field name="res_model">touchmark.message</field>
    </record>
    <record model="ir.action.act_window.view" id="message_action_list">
      <field name="view" ref="message_list"/>
      <field name="act_window" ref="message_action"/>
    </record>
    <menuitem id="message_menu" action="message_action"/>

    <!-- Only administrators have access, because writing a message sends any task with the connector's API key. -->
    <record model="ir.model.access" id="message_access">
      <field name="model">touchmark.message</field>
    </record>
    <record model="ir.model.button" id="retry_button">
      <field name="model">touchmark.message</field>
      <field name="name">retry</field>
      <field name="string">Retry</field>
    </record>

    <record model="ir.ui.view" id="party_form">
      <field name="model">party.party</field>
      <field name="inherit" ref="party.party_view_form"/>
      <field name="data"><![CDATA[
        <data><xpath expr="/form" position="inside">
          <newline/>
          <label name="touchmark_id"/><field name="touchmark_id"/>
        </xpath></data>
      ]]></field>
    </record>
    <record model="ir.ui.view" id="product_form">
      <field name="model">product.product</field>
      <field name="inherit" ref="product.product_view_form"/>
      <field name="data"><![CDATA[
        <data><xpath expr="/form" position="inside">
          <newline/>
          <label name="touchmark_id"/><field name="touchmark_id"/>
          <label name="touchmark_source"/><field name="touchmark_source"/>
          <label name="touchmark_terms"/><field name="touchmark_terms"/>
        </xpath></data>
      ]]></field>
    </record>
    <record model="ir.ui.view" id="lot_form">
      <field name="model">stock.lot</field>
      <field name="inherit" ref="stock_lot.lot_view_form"/>
      <field name="data"><![CDATA[
        <data><xpath expr="/form" position="inside">
          <newline/>
          <label name="touchmark_id"/><field name="touchmark_id"/>
          <label name="touchmark_recalls"/><field name="touchmark_recalls" readonly="1"/>
        </xpath></data>
      ]]></field>
    </record>
    <record model="ir.ui.view" id="shipment_form">
      <field name="model">stock.shipment.out</field>
      <field name="inherit" ref="stock.shipment_out_view_form"/>
      <field name="data"><![CDATA[
        <data><xpath expr="/form" position="inside">
          <newline/>
          <label name="touchmark_link"/><field name="touchmark_link" widget="url" readonly="1"/>
        </xpath></data>
      ]]></field>
    </record>
  </data>
</tryton>
