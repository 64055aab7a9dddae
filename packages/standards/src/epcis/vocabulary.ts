/** The terms of GS1's Core Business Vocabulary (CBV) 2.0, and their equivalent spellings. */

export const CBV = "https://ref.gs1.org/cbv/";
export const GS1_WEB_VOCABULARY = "https://gs1.org/voc/";

export interface Vocabulary {
  readonly noun: string;
  /** The bare words that JSON documents use. */
  readonly terms: ReadonlySet<string>;
  readonly uriPrefix: string;
  /** The spelling of EPCIS 1.2. */
  readonly urnPrefix?: string;
}

function define(definition: Omit<Vocabulary, "terms"> & { readonly terms: string }): Vocabulary {
  return { ...definition, terms: new Set(definition.terms.trim().split(/\s+/)) };
}

export const BIZ_STEPS = define({
  noun: "business step",
  uriPrefix: `${CBV}BizStep-`,
  urnPrefix: "urn:epcglobal:cbv:bizstep:",
  terms: `
    accepting arriving assembling collecting commissioning consigning creating_class_instance
    cycle_counting decommissioning departing destroying disassembling dispensing encoding
    entering_exiting holding inspecting installing killing loading other packing picking receiving
    removing repackaging repairing replacing reserving retail_selling sampling sensor_reporting shipping
    staging_outbound stock_taking stocking storing transporting unloading unpacking void_shipping`,
});

export const DISPOSITIONS = define({
  noun: "disposition",
  uriPrefix: `${CBV}Disp-`,
  urnPrefix: "urn:epcglobal:cbv:disp:",
  terms: `
    active available completeness_inferred completeness_verified conformant container_closed
    container_open damaged destroyed dispensed disposed encoded expired in_progress in_transit inactive
    mismatch_class mismatch_instance mismatch_quantity needs_replacement no_pedigree_match
    non_conformant non_sellable_other partially_dispensed recalled reserved retail_sold returned
    sellable_accessible sellable_not_accessible stolen unavailable unknown`,
});

export const TRANSACTION_TYPES = define({
  noun: "business transaction type",
  uriPrefix: `${CBV}BTT-`,
  urnPrefix: "urn:epcglobal:cbv:btt:",
  terms: `
    bol cert desadv inv pedigree po poc prodorder recadv rma testprd testres upevt`,
});

export const PARTY_TYPES = define({
  noun: "source or destination type",
  uriPrefix: `${CBV}SDT-`,
  urnPrefix: "urn:epcglobal:cbv:sdt:",
  terms: `
    location owning_party possessing_party`,
});

export const ERROR_REASONS = define({
  noun: "error reason",
  uriPrefix: `${CBV}ER-`,
  urnPrefix: "urn:epcglobal:cbv:er:",
  terms: `
    did_not_occur incorrect_data`,
});

export const COMPONENTS = define({
  noun: "component",
  uriPrefix: `${CBV}Comp-`,
  terms: `
    altitude axial_distance azimuth easting elevation_angle height latitude longitude northing
    polar_angle spherical_radius x y z`,
});

export const MEASUREMENT_TYPES = define({
  noun: "measurement type",
  uriPrefix: GS1_WEB_VOCABULARY,
  terms: `
    AbsoluteHumidity AbsorbedDose AbsorbedDoseRate Acceleration Altitude AmountOfSubstance
    AmountOfSubstancePerUnitVolume Angle AngularAcceleration AngularMomentum AngularVelocity Area
    Capacitance Conductance Conductivity Count Density Dimensionless DoseEquivalent DoseEquivalentRate
    DynamicViscosity ElectricCharge ElectricCurrent ElectricCurrentDensity ElectricFieldStrength Energy
    Exposure Force Frequency Illuminance Inductance Irradiance KinematicViscosity Length LinearMomentum
    Luminance LuminousFlux LuminousIntensity MagneticFlux MagneticFluxDensity MagneticVectorPotential
    Mass MassConcentration MassFlowRate MassPerAreaTime MemoryCapacity MolalityOfSolute MolarEnergy
    MolarMass MolarVolume Power Pressure RadiantFlux RadiantIntensity Radioactivity RelativeHumidity
    Resistance Resistivity SolidAngle SpecificVolume Speed SurfaceDensity SurfaceTension Temperature
    Time Torque Voltage Volume VolumeFlowRate VolumeFraction VolumetricFlux Wavenumber`,
});

export const ALERT_TYPES = define({
  noun: "sensor alert type",
  uriPrefix: GS1_WEB_VOCABULARY,
  terms: `
    ALARM_CONDITION ERROR_CONDITION`,
});

/** The bare word for any spelling of a standard term. Other values are returned unchanged. */
export function bareTerm({ terms, uriPrefix, urnPrefix }: Vocabulary, value: string): string {
  const uri = value.replace(/^cbv:/, CBV).replace(/^gs1:/, GS1_WEB_VOCABULARY);
  const prefix = [uriPrefix, urnPrefix].find((it) => it !== undefined && uri.startsWith(it));
  const term = uri.slice(prefix?.length);
  return terms.has(term) ? term : value;
}

/** The web URI for any spelling of a standard term. Other values are returned unchanged. */
export function termUri(vocabulary: Vocabulary, value: string): string {
  const term = bareTerm(vocabulary, value);
  return vocabulary.terms.has(term) ? `${vocabulary.uriPrefix}${term}` : value;
}
