/** Draws a mesh with three.js. Only `model-viewer.tsx` imports this file, on demand, because the library is large. */
import type { Colour, Mesh as Triangles } from "@touchmark/client/files";
import {
  BufferAttribute,
  BufferGeometry,
  DirectionalLight,
  DoubleSide,
  HemisphereLight,
  Mesh,
  MeshStandardMaterial,
  PerspectiveCamera,
  Scene,
  WebGLRenderer,
} from "three";
import { OrbitControls } from "three/addons/controls/OrbitControls.js";

export interface ModelScene {
  /** In radians. */
  turn(sideways: number, upwards: number): void;
  /** A factor below 1 moves closer. */
  zoom(factor: number): void;
  paint(colour: Colour | undefined): void;
  dispose(): void;
}

const COLOUR = 0x4a86e8;
const FIELD_OF_VIEW_DEGREES = 32;
const PIXEL_RATIO_MAX = 2;
/** Distances are in multiples of the model's radius. */
const CAMERA_START = [1.75, 1.9, 2.8] as const;
const DISTANCE_MIN = 1.2;
const DISTANCE_MAX = 12;

/** Centres the model, gives it a radius of 1, and turns its z axis into three.js's vertical y axis. */
function geometryOf(triangles: Triangles): BufferGeometry {
  const geometry = new BufferGeometry().setAttribute("position", new BufferAttribute(triangles.slice(), 3));
  geometry.center().computeBoundingSphere();
  const scale = 1 / (geometry.boundingSphere?.radius || 1);
  return geometry.scale(scale, scale, scale).rotateX(-Math.PI / 2);
}

/** Adds a canvas to `stage`, and draws it only when the view changes. Throws if the browser has no WebGL. */
export function showModel(stage: HTMLElement, triangles: Triangles): ModelScene {
  const renderer = new WebGLRenderer({ antialias: true, alpha: true });
  renderer.setPixelRatio(Math.min(devicePixelRatio, PIXEL_RATIO_MAX));

  const material = new MeshStandardMaterial({
    color: COLOUR,
    roughness: 0.55,
    flatShading: true,
    side: DoubleSide,
  });
  const model = new Mesh(geometryOf(triangles), material);

  const camera = new PerspectiveCamera(FIELD_OF_VIEW_DEGREES, 1, 0.1, 2 * DISTANCE_MAX);
  camera.position.set(...CAMERA_START);
  const headlight = new DirectionalLight(0xffffff, 2.2);
  headlight.position.set(-3, 4, 1);
  const scene = new Scene().add(model, camera.add(headlight), new HemisphereLight(0xffffff, 0x555a66, 1.3));

  const controls = new OrbitControls(camera, renderer.domElement);
  controls.minDistance = DISTANCE_MIN;
  controls.maxDistance = DISTANCE_MAX;

  const draw = () => renderer.render(scene, camera);
  controls.addEventListener("change", draw);
  const resizing = new ResizeObserver(() => {
    renderer.setSize(stage.clientWidth, stage.clientHeight, false);
    camera.aspect = stage.clientWidth / stage.clientHeight;
    camera.updateProjectionMatrix();
    draw();
  });

  resizing.observe(stage);
  stage.append(renderer.domElement);

  return {
    turn(sideways, upwards) {
      controls.rotateLeft(sideways);
      controls.rotateUp(upwards);
    },
    zoom: (factor) => controls.dollyIn(factor),
    paint(colour) {
      material.color.set(colour === undefined ? COLOUR : `rgb(${colour.join()})`);
      draw();
    },
    dispose() {
      resizing.disconnect();
      for (const it of [controls, model.geometry, material, renderer]) it.dispose();
      // A browser allows only a few contexts at once.
      renderer.forceContextLoss();
      renderer.domElement.remove();
    },
  };
}
